services:
  web:
    build: ./app
    restart: unless-stopped
    environment:
      REDIS_URL: redis://:${REDIS_PASSWORD}@redis:6379
    volumes:
      - data:/data
      - uploads:/uploads
    depends_on: [redis]
    deploy:
      labels:
        shoal.route: site.test:3000
  worker:
    build: ./app
    command: node worker.js
    restart: unless-stopped
    environment:
      REDIS_URL: redis://:${REDIS_PASSWORD}@redis:6379
    volumes:
      - uploads:/uploads
    depends_on: [redis]
  redis:
    image: redis:7.2
    restart: unless-stopped
    command: redis-server --appendonly yes --requirepass ${REDIS_PASSWORD}
    volumes:
      - redis:/data
volumes:
  data:
  uploads:
  redis:
