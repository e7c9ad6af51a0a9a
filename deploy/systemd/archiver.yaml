# The settings of the archiver. Install as /etc/rsl/archiver.yaml.
address: db1:7401,db2:7401,db3:7401
keep: 7d
# Serves only the archive's lag, without TLS.
metrics: 0.0.0.0:8402

# Create the certificate with: rsl-server certs client archiver --role admin
tls-cert: /etc/rsl/client-archiver.crt
tls-key: /etc/rsl/client-archiver.key
tls-ca: /etc/rsl/ca.crt
