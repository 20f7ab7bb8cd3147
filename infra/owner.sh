# shellcheck shell=bash
# Keeps a checkout its owner's when a script runs as root.

# Runs a program as the owner of the checkout, with that user's home and caches. It runs as the
# caller if that is not root, or if the owner has no account or cannot reach the checkout.
as_owner() {
  local name='' group home switch
  [[ $EUID -ne 0 || -O $ROOT ]] ||
    IFS=: read -r name _ _ group _ home _ < <(getent passwd "$(stat --format %u "$ROOT")") || true
  switch=(setpriv "--reuid=$name" "--regid=${group:-}" --init-groups)
  if [[ -n $name ]] && "${switch[@]}" test -w "$ROOT" -a -w "$home"; then
    # `npm run` has put the paths of root's cache and settings into these variables.
    "${switch[@]}" env -u XDG_CACHE_HOME -u npm_config_cache -u npm_config_userconfig \
      "HOME=$home" "USER=$name" "LOGNAME=$name" "$@"
  else
    "$@"
  fi
}

# Gives the owner what root has written into node_modules/ and dist/, such as the bundles of tests.
return_checkout() {
  [[ $EUID -eq 0 && ! -O $ROOT ]] || return 0
  # The folders may be missing, and running tests remove files.
  chown --quiet --recursive --no-dereference --from=0 --reference="$ROOT" \
    "$ROOT"/{node_modules,dist} || true
}
