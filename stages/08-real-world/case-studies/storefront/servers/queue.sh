#!/bin/sh
# Starts NATS with JetStream, which keeps messages on disk. Its pings are rare, because the services do not answer them.
set -e
cd "$DLAB_DATA_DIR"
cat >nats.conf <<END
host: $DLAB_HOST
jetstream { store_dir: "." }
ping_interval: "24h"
log_file: nats.log
END
exec nats-server --config nats.conf
