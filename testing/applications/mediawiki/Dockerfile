FROM localhost/meridian-debian
RUN apt-get update -qq && apt-get install -y -qq --no-install-recommends mediawiki apache2 libapache2-mod-php php-pgsql
EXPOSE 80
CMD ["apache2ctl", "-DFOREGROUND"]
