FROM node:26-slim
WORKDIR /app
COPY package.json .
RUN npm install
# A new volume takes its owner from this directory.
RUN mkdir /uploads && chown node /uploads
COPY *.js ./
USER node
CMD ["node", "server.js"]
