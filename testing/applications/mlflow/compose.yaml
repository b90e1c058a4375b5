services:
  postgres:
    image: postgres:15
    environment: {POSTGRES_USER: mlflow, POSTGRES_PASSWORD: mlflow, POSTGRES_DB: mlflow}
  minio:
    image: minio/minio
    environment: {MINIO_ROOT_USER: minio, MINIO_ROOT_PASSWORD: minio123}
  mlflow:
    image: localhost/meridian-mlflow
    mem_limit: 2g
    ports: ["5000:5000"]
    depends_on: [postgres, minio]
    command: sh -c 'exec mlflow server --host 0.0.0.0 --workers 1 --artifacts-destination s3://$$BUCKET'
    environment:
      MLFLOW_BACKEND_STORE_URI: postgresql+psycopg2://mlflow:mlflow@postgres:5432/mlflow
      MLFLOW_S3_ENDPOINT_URL: http://minio:9000
      MLFLOW_SERVER_ALLOWED_HOSTS: mlflow.test:8080
      MLFLOW_SERVER_ENABLE_JOB_EXECUTION: "false"
      AWS_ACCESS_KEY_ID: minio
      AWS_SECRET_ACCESS_KEY: minio123
      BUCKET: artifacts
