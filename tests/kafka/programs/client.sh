# kcat as a client: client.sh ORDER [ARGUMENT]. ../clients.ts describes the orders and the variables.
set -eu
order=$1 argument=${2:-}
set -- "$KCAT" -b "$SERVER"
if [ -n "${TOKEN:-}" ]; then
  set -- "$@" -X security.protocol=SASL_SSL -X "ssl.ca.location=$CERTIFICATE" \
    -X sasl.mechanism=PLAIN -X sasl.username=till -X "sasl.password=$TOKEN"
fi
case $order in
produce) for codec in $(echo "$argument" | tr , ' '); do "$@" -P -t sales -K ' ' -X "compression.codec=$codec" -l "$codec"; done ;;
consume) exec "$@" -G billing -X auto.offset.reset=earliest -c "$argument" -f '%p %o %k %s\n' sales ;;
transact) exec "$@" -P -t sales -X transactional.id=till ;;
esac
