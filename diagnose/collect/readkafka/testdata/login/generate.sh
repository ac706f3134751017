#!/bin/bash
# Rewrites the throwaway keys and stores here, with the tools that users make theirs with.
set -euo pipefail
cd "$(dirname "$0")"
rm -f ./*.jks ./*.p12
new=(openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes)
"${new[@]}" -x509 -days 36500 -subj /CN=test-ca -keyout ca.key -out ca.pem
issue() {
  "${new[@]}" -subj "$2" -keyout "$1.key" | openssl x509 -req -days 36500 -CA ca.pem -CAkey ca.key -extfile <(echo basicConstraints=CA:false) -out "$1.pem"
}
issue broker /CN=localhost # no SAN, as many guides make it
issue client /O=shop/CN=bot
cat broker.key >>broker.pem
rm ca.key broker.key

openssl pkcs12 -export -name bot -in client.pem -inkey client.key -certfile ca.pem -passout pass:store-s3cret -out client.p12
keytool -importkeystore -srckeystore client.p12 -srcstorepass store-s3cret -srcalias bot \
  -destkeystore client.jks -deststoretype JKS -deststorepass store-s3cret -destkeypass key-s3cret
for store in trust.jks:JKS trust.p12:PKCS12 client.jks:JKS client.p12:PKCS12; do
  keytool -importcert -noprompt -alias CARoot -file ca.pem -keystore "${store%:*}" -storetype "${store#*:}" -storepass store-s3cret
done
keytool -importcert -noprompt -file ca.pem -keystore trust-open.p12 -storepass unused \
  -J-Dkeystore.pkcs12.certProtectionAlgorithm=NONE -J-Dkeystore.pkcs12.macAlgorithm=NONE # as cacerts since Java 18
LC_ALL=C.UTF-8 keytool -importcert -noprompt -file ca.pem -keystore trust-latin1.jks -storetype JKS -storepass pässword
openssl pkcs12 -export -nokeys -in ca.pem -passout pass:store-s3cret -out trust-openssl.p12
for alias in a b; do
  keytool -genkeypair -keyalg EC -alias $alias -dname CN=$alias -keystore two-keys.p12 -storepass store-s3cret
done
openssl pkcs8 -topk8 -v1 PBE-SHA1-3DES -in client.key -passout pass:key-s3cret | cat - client.pem >client-3des.pem
openssl pkcs8 -topk8 -v2 aes256 -in client.key -passout pass:key-s3cret -out client-aes.key
openssl ec -aes256 -in client.key -passout pass:key-s3cret -out client-legacy.key

inline() { echo "$1=$(sed '$!s/$/ \\/' "$2")"; }
{
  printf '%s\n' security.protocol=SSL ssl.truststore.type=PEM ssl.keystore.type=PEM
  inline ssl.truststore.certificates ca.pem
  inline ssl.keystore.certificate.chain client.pem
  inline ssl.keystore.key client.key
} >mtls-inline.properties
