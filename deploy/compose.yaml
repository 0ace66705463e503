# Three nodes on one machine, with TLS and access control. See docs/operate/deployment.md.
name: quorate

x-container: &container
  image: quorate:0.5.0
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *container
  command: [serve, --config, /etc/quorate/node.yaml]
  depends_on:
    distribute: {condition: service_completed_successfully}
  restart: unless-stopped
  stop_grace_period: 1m
  # A node sizes its caches from this limit. Without one, each plans for a quarter of the machine.
  mem_limit: 2g
  logging:
    driver: local
    options: {mode: non-blocking}

services:
  # Its volume has the CA's key and the tokens, so no container with a network mounts it.
  certs:
    <<: *container
    network_mode: none
    command: [certs, /etc/quorate/certs, --host, n1, --host, n2, --host, n3]
    volumes: ["certs:/etc/quorate/certs"]
  # Copies to each node the files that it needs. The image of the nodes has no program for that.
  distribute:
    <<: *container
    image: debian:13-slim
    pull_policy: missing
    network_mode: none
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    command:
      - sh
      - -ec
      - |
        cd /certs
        for node in n1 n2 n3; do
          install -C -o 65532 -g 65532 -m 400 -t /$$node ca.crt users.yaml $$node.crt $$node.key
        done
    depends_on:
      certs: {condition: service_completed_successfully}
    volumes: ["certs:/certs:ro", "n1-certs:/n1", "n2-certs:/n2", "n3-certs:/n3"]
  n1:
    <<: *node
    environment: {QUORATE_ID: "1"}
    ports: ["127.0.0.1:7101:7101", "127.0.0.1:7201:7201", "127.0.0.1:6379:6379"]
    volumes:
      - n1:/var/lib/quorate
      - n1-certs:/etc/quorate/certs:ro
      - &config ./node.yaml:/etc/quorate/node.yaml:ro,z
  n2:
    <<: *node
    environment: {QUORATE_ID: "2"}
    ports: ["127.0.0.1:7102:7101", "127.0.0.1:7202:7201", "127.0.0.1:6380:6379"]
    volumes: ["n2:/var/lib/quorate", "n2-certs:/etc/quorate/certs:ro", *config]
  n3:
    <<: *node
    environment: {QUORATE_ID: "3"}
    ports: ["127.0.0.1:7103:7101", "127.0.0.1:7203:7201", "127.0.0.1:6381:6379"]
    volumes: ["n3:/var/lib/quorate", "n3-certs:/etc/quorate/certs:ro", *config]
  # Runs at each `up`, and does nothing unless all three volumes are empty.
  init:
    <<: *container
    command: [cluster, init, --cluster, "n1:7101"]
    environment:
      QUORATE_TLS_CA: /etc/quorate/certs/ca.crt
      QUORATE_TLS_CERT: /etc/quorate/certs/n1.crt
      QUORATE_TLS_KEY: /etc/quorate/certs/n1.key
    depends_on: [n1, n2, n3]
    volumes: ["n1-certs:/etc/quorate/certs:ro"]

volumes:
  certs:
  n1:
  n2:
  n3:
  n1-certs:
  n2-certs:
  n3-certs:
