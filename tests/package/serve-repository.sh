# Runs in the container of debian.test.mjs. Makes /srv/shop.git from the mounted bundle, and serves it over HTTPS and SSH as
# code.test, a name that only DNS knows. The keys that Inquest needs go to /etc/inquest.

git clone --quiet --bare /mnt/shop.bundle /srv/shop.git
git -C /srv/shop.git update-server-info
useradd --create-home git
cp -R /srv/shop.git ~git/
chown -R inquest /srv/shop.git

rm -f /etc/resolv.conf
echo 'nameserver 127.0.0.1' > /etc/resolv.conf
systemd-run --service-type=forking dnsmasq --no-resolv --local=/test/ --host-record=code.test,127.0.0.1

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=code.test -addext subjectAltName=DNS:code.test \
  -keyout /etc/nginx/code.key -out /etc/inquest/code.crt
cat > /etc/nginx/conf.d/code.conf <<END
server {
  listen 127.0.0.1:443 ssl;
  ssl_certificate /etc/inquest/code.crt;
  ssl_certificate_key /etc/nginx/code.key;
  root /srv;
}
END
rm /etc/nginx/sites-enabled/default
systemctl restart nginx

ssh-keygen -q -t ed25519 -N '' -f /etc/inquest/ssh_key
chown inquest /etc/inquest/ssh_key
install -D -m 600 /etc/inquest/ssh_key.pub ~git/.ssh/authorized_keys
chown -R git ~git
echo "code.test $(cat /etc/ssh/ssh_host_ed25519_key.pub)" > /etc/inquest/known_hosts
