# shellcheck shell=bash
# Finds the machine's settings for npm, also where no npm is installed.

# Exports the places of the settings that npm would miss: under sudo those of the invoking user, and
# the global ones, which npm looks for beside the running Node.js.
npm_export_settings() {
  local home file
  if [[ $EUID -eq 0 && -n ${SUDO_USER:-} && -z ${NPM_CONFIG_USERCONFIG:-} ]]; then
    home=$(getent passwd "$SUDO_USER" | cut -d : -f 6) || true
    [[ ! -e $home/.npmrc || ${npm_config_userconfig:-$HOME/.npmrc} != "$HOME/.npmrc" ]] ||
      export npm_config_userconfig=$home/.npmrc
  fi
  [[ ! -e ${npm_config_globalconfig:-${NPM_CONFIG_GLOBALCONFIG:-}} ]] || return 0
  for file in "$(dirname "$(command -v node)")/../etc/npmrc" {/usr/local,/usr,}/etc/npmrc; do
    [[ $file == /* && -e $file ]] || continue
    export npm_config_globalconfig=$file
    return
  done
}

# npm_setting NAME: prints the value from the first place that has one, in npm's order.
npm_setting() {
  local variable=npm_config_${1//-/_} file value
  local upper=${variable^^}
  value=${!variable:-${!upper:-}}
  for file in "$ROOT/.npmrc" "${npm_config_userconfig:-${NPM_CONFIG_USERCONFIG:-$HOME/.npmrc}}" \
    "${npm_config_globalconfig:-${NPM_CONFIG_GLOBALCONFIG:-}}"; do
    [[ -z $value && -r $file ]] || continue
    value=$(sed -n -E "s/^\s*$1(\[\])?\s*=\s*[\"']?(.*[^\"'[:space:]]).*/\2/p" "$file" | tail -n 1)
  done
  [[ ! $value =~ ^(.*)\$\{([A-Za-z0-9_]+)\}(.*)$ ]] ||
    value=${BASH_REMATCH[1]}$(printenv "${BASH_REMATCH[2]}" || true)${BASH_REMATCH[3]}
  [[ $value == null ]] || printf '%s' "${value/#\~\//$HOME/}"
}
