FROM localhost/meridian-debian
RUN install-conda superset=4.1 psycopg2 redis-py gunicorn python=3.11 'setuptools<80' 'marshmallow<4' 'flask-limiter<3.13'
ENV PYTHONPATH=/app/pythonpath FLASK_APP="superset.app:create_app()"
EXPOSE 8088
CMD ["gunicorn", "--bind", "0.0.0.0:8088", "--workers", "1", "--threads", "8", "superset.app:create_app()"]
