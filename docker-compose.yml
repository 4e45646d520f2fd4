# A three-node cluster. Connect to redis://localhost:6500, or to port 6501 or 6502. The web console prints its address with
# its access key, and `docker compose logs console` shows it again. Set CONSOLE_PORT to use another port than 6580, and
# QUORUMLOG_CONSOLE_KEY to keep one key. To start without the console, run `docker compose up node1 node2 node3`.

x-node: &node
  # Each service has its own tag: Compose builds them in parallel, and builds of one tag can collide. They share all layers.
  build: .
  # The names are not ours in any registry.
  pull_policy: build
  restart: unless-stopped
  stop_grace_period: 10s

x-environment: &environment
  # Peers know a node by its service's name, clients by the port published below.
  QUORUMLOG_CLUSTER: "1=node1:5500/localhost:6500,2=node2:5500/localhost:6501,3=node3:5500/localhost:6502"
  # The network is trusted, because only these services are on it, and the ports below are published only on loopback.
  # To publish them elsewhere, replace these two settings with those of docs/operate/security.md.
  QUORUMLOG_ANONYMOUS: any
  QUORUMLOG_TLS_PEERS: "off"

services:
  node1:
    <<: *node
    image: quorumlog
    environment:
      <<: *environment
      QUORUMLOG_NODE_ID: "1"
    ports:
      - "127.0.0.1:6500:6500"
    volumes:
      - node1:/data

  node2:
    <<: *node
    image: quorumlog-node2
    environment:
      <<: *environment
      QUORUMLOG_NODE_ID: "2"
    ports:
      - "127.0.0.1:6501:6501"
    volumes:
      - node2:/data

  node3:
    <<: *node
    image: quorumlog-node3
    environment:
      <<: *environment
      QUORUMLOG_NODE_ID: "3"
    ports:
      - "127.0.0.1:6502:6502"
    volumes:
      - node3:/data

  console:
    build:
      context: .
      target: console
    image: quorumlog-console
    pull_policy: build
    restart: unless-stopped
    stop_grace_period: 2s
    # The port is the same inside and outside, so that the printed address works on the host.
    command: ["--servers", "node1:6500,node2:6501,node3:6502", "web", "--host", "0.0.0.0", "--port", "${CONSOLE_PORT:-6580}"]
    environment:
      - QUORUMLOG_CONSOLE_KEY
    ports:
      - "127.0.0.1:${CONSOLE_PORT:-6580}:${CONSOLE_PORT:-6580}"

volumes:
  node1:
  node2:
  node3:
