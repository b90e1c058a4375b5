# The base of the applications' images. Its context has a minimal Debian, and the machine's micromamba and certificate authorities.
FROM scratch
COPY debian /
COPY micromamba /usr/local/bin/
COPY ca-certificates.crt /usr/local/share/ca-certificates/
ENV PATH=/opt/conda/bin:/usr/local/bin:/usr/sbin:/usr/bin
RUN printf '%s\n' '#!/bin/sh -e' 'micromamba create -q -y -p /opt/conda -c conda-forge "$@"' 'micromamba clean -q -y --force-pkgs-dirs' \
      'find /opt/conda -name "*.a" -delete' >/usr/local/bin/install-conda && chmod +x /usr/local/bin/install-conda && update-ca-certificates && \
    echo cafile=/etc/ssl/certs/ca-certificates.crt >/root/.npmrc && apt-get clean
