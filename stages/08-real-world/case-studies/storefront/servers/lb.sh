#!/bin/sh
# Starts nginx, which passes every request on to the web server.
set -e
mkdir -p "$DLAB_DATA_DIR/nginx"
cd "$DLAB_DATA_DIR/nginx"
cat >nginx.conf <<END
daemon off;
master_process off;
pid nginx.pid;
error_log stderr crit;
events {}
http {
	access_log off;
	client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
	server {
		listen 8000;
		location / { proxy_pass http://${DLAB_HOST_web:?}:8000; }
	}
}
END
# As root, nginx would give its folder to the user nobody.
[ "$(id -u)" != 0 ] || echo 'user root;' >>nginx.conf
exec nginx -p . -c nginx.conf -e stderr
