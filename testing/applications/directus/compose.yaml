services:
  database:
    image: postgis/postgis:17-3.5
    environment: {POSTGRES_USER: directus, POSTGRES_PASSWORD: directus, POSTGRES_DB: directus}
  cache:
    image: redis:6
  directus:
    image: localhost/meridian-directus
    mem_limit: 1g
    ports: ["8055:8055"]
    volumes: ["./uploads:/directus/uploads"]
    depends_on: [database, cache]
    environment:
      SECRET: replace-with-secure-random-value
      DB_CLIENT: pg
      DB_HOST: database
      DB_PORT: "5432"
      DB_DATABASE: directus
      DB_USER: directus
      DB_PASSWORD: directus
      CACHE_ENABLED: "true"
      CACHE_AUTO_PURGE: "true"
      CACHE_STORE: redis
      REDIS: redis://cache:6379
      ADMIN_EMAIL: ann@example.com
      ADMIN_PASSWORD: ${ADMIN_PASSWORD:?}
