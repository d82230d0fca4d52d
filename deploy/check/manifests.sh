#!/usr/bin/env bash
# Starts Kubernetes' control plane in a network namespace, and runs test_manifests.py against it. There
# is no kubelet, so pods are admitted but never start.
# shellcheck source=host.sh
. "$(dirname "${BASH_SOURCE[0]}")/host.sh"

if [ "${1:-}" != --inside ]; then
  needs_root
  needs unshare ip openssl python3
  conda_tools
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  go build -C "$root" -o "$work/fingerpost" ./cmd/fingerpost
  MANUAL_VERSION=$(manual_version) PATH=$work:$PATH isolated bash "$0" --inside "$work"
  exit
fi

cd "$2"
trap 'tail -n 20 ./*.log' EXIT # until the API server is ready
export KUBECONFIG=$PWD/config KUBECACHEDIR=$PWD/cache PATIENCE=300 POLL=1
address=192.0.2.1 # the API server refuses to advertise a loopback address
ip address add $address/32 dev lo
token=$(openssl rand -hex 16)
echo "$token,admin,1,system:masters" >users.csv
openssl genrsa -out accounts.key 2048 2>/dev/null

etcd --data-dir etcd >etcd.log 2>&1 &
kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certificates --advertise-address $address \
  --token-auth-file users.csv --authorization-mode RBAC --service-cluster-ip-range 198.51.100.0/24 \
  --service-account-issuer https://cluster.invalid --service-account-key-file accounts.key \
  --service-account-signing-key-file accounts.key >apiserver.log 2>&1 &
{
  kubectl config set-cluster test --server https://$address:6443 --certificate-authority "$PWD/certificates/apiserver.crt"
  kubectl config set-credentials admin --token "$token"
  kubectl config set-context test --cluster test --user admin
  kubectl config use-context test
} >/dev/null
await kubectl get --raw /readyz </dev/null
trap - EXIT
kube-controller-manager --kubeconfig config --leader-elect=false --secure-port 0 >controllers.log 2>&1 &

check 'the overlay, as the manual applies it'
kubectl label namespace default pod-security.kubernetes.io/{enforce,warn}=restricted
mkdir clone
cp -r "$root/deploy" clone
cd clone/deploy/kubernetes-example
fingerpost token new --file tokens --name ops --role admin >/dev/null
follow kubernetes
cd "$2"

check 'each kustomization'
python3 -B "$root/deploy/check/test_manifests.py"
