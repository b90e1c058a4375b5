x-superset: &superset
  image: localhost/meridian-superset
  mem_limit: 1g
  volumes: ["./superset_config.py:/app/pythonpath/superset_config.py:ro"]
  environment:
    SUPERSET_SECRET_KEY: not-a-real-key-of-superset
    ADMIN_PASSWORD: ${ADMIN_PASSWORD:?}
services:
  redis:
    image: redis:7
  db:
    image: postgres:16
    environment: {POSTGRES_DB: superset, POSTGRES_USER: superset, POSTGRES_PASSWORD: superset}
  init:
    <<: *superset
    command:
      - sh
      - -ec
      - superset db upgrade; superset fab create-admin --username ann --firstname A --lastname B --email ann@example.org --password $$ADMIN_PASSWORD; superset init
  superset:
    <<: *superset
    ports: ["8088:8088"]
    depends_on: {init: {condition: service_completed_successfully}}
  worker:
    <<: *superset
    command: celery --app=superset.tasks.celery_app:app worker --concurrency 1
    depends_on: {init: {condition: service_completed_successfully}}
