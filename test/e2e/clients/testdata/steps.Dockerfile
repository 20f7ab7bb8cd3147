# syntax=docker/dockerfile:1
# check=skip=all
ARG BASE=with-volume:unused
FROM --platform=$BUILDPLATFORM ${BASE%:*} AS parent
ARG A=inherited TARGETOS V=v1.2.3
WORKDIR /out
RUN <<EOF
echo "$A $TARGETOS $TRIGGERED" > script
mkdir /cached && echo kept > /cached/file
EOF

FROM parent
ENV W=${V#v} X=${V%%.*} Y=${V//./_}
RUN <<-'EOF'
	#!/bin/sh -e
	echo "$0 $A" > shebang
	EOF
RUN --network=none cat <<ONE > several && cat <<-"TWO" >> several && ip route >> several
$A
USER nobody
ONE
	$A
	TWO
RUN --mount=type=bind,source=f.txt,target=f.txt --mount=source=d,target=deep/d \
    --mount=type=secret,id=s,env=S,required --mount=type=secret,id=none,env=NONE \
    --mount=type=cache,target=/cached,sharing=private,uid=4 \
    ["sh", "-c", "echo $(cat f.txt) $(ls deep/d) ${#S} ${NONE-unset} $(stat -c %u /cached) > mounts"]
RUN echo $(cat /cached/file) ${S-unset} > after
COPY --chmod=+x <<EOF f.txt chmod/
"$A" \$A
EOF
COPY --chmod=640 f.txt octal/new/
COPY --parents --chmod=go+rX d/./**/*.txt parents/
COPY --exclude=*.md --chown=5:6 d exclude
COPY link nothing* d/[[]id].js names/
COPY --from=parent --parents /cached/f* stage/
COPY --link --chown=7 f.txt chmod/linked
HEALTHCHECK --start-interval=1s CMD ["true"]
