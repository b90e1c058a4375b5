FROM localhost/meridian-debian
RUN install-conda nodejs=22 && npm install --global --no-audit --no-fund --loglevel error node-red@5 && rm -rf ~/.npm && install -d -o 1000 /data
USER 1000
EXPOSE 1880
HEALTHCHECK CMD curl -sSf -o /dev/null http://localhost:1880/
ENTRYPOINT ["node-red", "--userDir", "/data", "flows.json"]
