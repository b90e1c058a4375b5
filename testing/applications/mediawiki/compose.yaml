services:
  mediawiki:
    image: localhost/meridian-mediawiki
    restart: always
    ports: ["8080:80"]
    volumes: ["images:/var/lib/mediawiki/images"]
  database:
    image: postgres:17
    environment: {POSTGRES_DB: my_wiki, POSTGRES_USER: wikiuser, POSTGRES_PASSWORD: example}
