# shellcheck shell=bash disable=SC2154
# An item is a page. As MediaWiki's guide says, the installer's LocalSettings.php is fetched and then mounted.
prepare() {
  meridian app run mediawiki mediawiki -i -- "php /usr/share/mediawiki/maintenance/install.php --confpath /tmp --server $url --scriptpath /mediawiki \
    --dbtype postgres --dbserver database --dbname my_wiki --dbuser \$PGUSER --dbpass example --pass $password Wiki ann >&2 &&
    cat /tmp/LocalSettings.php" >LocalSettings.php </dev/null
  add_key 'files: {\/etc\/mediawiki\/LocalSettings.php: LocalSettings.php}'
  meridian apply mediawiki.yaml
}
add() { http '/mediawiki/api.php?format=json' --data "action=edit&title=$1&text=text-of-$1&token=%2B%5C" | grep Success; }
has() { http "/mediawiki/index.php?title=${1^}" | grep -o "text-of-$1"; }
