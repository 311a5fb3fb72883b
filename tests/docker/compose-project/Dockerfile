FROM debian:bookworm-slim
RUN command -v python3 || { apt-get update && apt-get install -y --no-install-recommends python3; }
COPY peer.py /app/
ENTRYPOINT ["python3", "/app/peer.py"]
