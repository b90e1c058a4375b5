from cachelib.redis import RedisCache

SQLALCHEMY_DATABASE_URI = "postgresql://superset:superset@db:5432/superset"
CACHE_CONFIG = DATA_CACHE_CONFIG = {"CACHE_TYPE": "RedisCache", "CACHE_REDIS_HOST": "redis", "CACHE_REDIS_DB": 1}
RESULTS_BACKEND = RedisCache(host="redis", key_prefix="results")
WTF_CSRF_ENABLED = False


class CELERY_CONFIG:
    broker_url = "redis://redis:6379/0"
    result_backend = "redis://redis:6379/1"
    imports = ("superset.sql_lab",)
