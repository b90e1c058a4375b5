FROM localhost/meridian-debian
WORKDIR /directus
# Directus asks for version 5 of isolated-vm, which has no binaries on npm and takes ten minutes to compile.
RUN install-conda nodejs=22 && echo '{"overrides": {"isolated-vm": "6.1.2"}}' >package.json && \
    npm install --no-audit --no-fund --loglevel error directus@12.3.1 && rm -rf ~/.npm && mkdir uploads extensions
EXPOSE 8055
CMD ["sh", "-c", "npx directus bootstrap && exec npx directus start"]
