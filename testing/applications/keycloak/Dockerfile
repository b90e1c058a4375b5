FROM localhost/meridian-debian
RUN apt-get update -qq && mkdir -p /usr/share/man/man1 && apt-get install -y -qq --no-install-recommends openjdk-17-jre-headless
ADD keycloak-quarkus-dist.tar.gz /opt/
ENV KC_RUN_IN_CONTAINER=true KC_DB=postgres
RUN ln -s /opt/keycloak-* /opt/keycloak && /opt/keycloak/bin/kc.sh build
EXPOSE 8080 8443 9000
ENTRYPOINT ["/opt/keycloak/bin/kc.sh"]
