FROM localhost/meridian-debian
RUN install-conda mlflow=3 psycopg2 boto3
EXPOSE 5000
