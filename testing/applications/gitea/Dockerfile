FROM localhost/meridian-debian
RUN install-conda gitea=1.25 git && useradd --uid 1000 --home-dir /var/lib/gitea git && install -d -o git /var/lib/gitea
USER 1000
ENV GITEA_WORK_DIR=/var/lib/gitea
VOLUME /var/lib/gitea
EXPOSE 3000
COPY entrypoint /usr/local/bin/
ENTRYPOINT ["entrypoint"]
CMD ["gitea", "web"]
