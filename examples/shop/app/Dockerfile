FROM node:26-slim
WORKDIR /app
COPY package.json .
RUN npm install
COPY *.js ./
USER node
CMD ["node", "server.js"]
