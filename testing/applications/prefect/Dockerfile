FROM localhost/meridian-debian
RUN install-conda prefect=3 greenlet 'sqlalchemy<2.1'
EXPOSE 4200
