services:
  postgres:
    image: postgres:14
    environment: {POSTGRES_USER: prefect, POSTGRES_PASSWORD: prefect, POSTGRES_DB: prefect}
  redis:
    image: redis:7
  server:
    image: localhost/meridian-prefect
    command: prefect server start
    mem_limit: 1g
    ports: ["4200:4200"]
    depends_on: [postgres, redis]
    environment:
      PREFECT_API_DATABASE_CONNECTION_URL: postgresql+asyncpg://prefect:prefect@postgres:5432/prefect
      PREFECT_SERVER_API_HOST: 0.0.0.0
      PREFECT_SERVER_DOCKET_URL: redis://redis:6379/1
