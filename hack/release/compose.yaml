# A development network of four validators in one container: docker compose up --wait
# API and explorer: http://127.0.0.1:8050
services:
  posnet:
    image: "@IMAGE@"
    command: [devnet, --ip=0.0.0.0, --data=/var/lib/posnet/devnet]
    ports: ["127.0.0.1:8050:8050"]
    volumes: ["posnet:/var/lib/posnet"]
    read_only: true
    tmpfs: [/tmp]
    healthcheck:
      test: [CMD, posnet, query, status]
      interval: 2s
      start_period: 30s
volumes:
  posnet: {}
