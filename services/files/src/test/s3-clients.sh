#!/bin/bash
# Debian's S3 clients against a cluster whose access control is off: s3-clients.sh URL SCRATCH [AUTHORITY]
set -euo pipefail
url=$1 authority=${3-}
mkdir -p "$2/up/a b" && cd "$2"
unset AWS_CA_BUNDLE
export AWS_ACCESS_KEY_ID=meridian AWS_SECRET_ACCESS_KEY=meridian AWS_DEFAULT_REGION=us-east-1 AWS_PAGER= LC_ALL=C.UTF-8 no_proxy=127.0.0.1
export RCLONE_CONFIG=/dev/null RCLONE_CONFIG_M_TYPE=s3 RCLONE_CONFIG_M_PROVIDER=Other RCLONE_CONFIG_M_ENV_AUTH=true RCLONE_CONFIG_M_ENDPOINT=$url
head -c 17000000 /dev/urandom > up/large; head -c 100000 /dev/urandom > "up/a b/ü+&.bin"; : > up/empty

aws=(aws --endpoint-url "$url" ${authority:+--ca-bundle "$authority"})
rclone=(rclone --s3-upload-cutoff 5M ${authority:+--ca-cert "$authority"})
s3cmd=(s3cmd -q -c /dev/null --access_key meridian --secret_key meridian --host "${url#*//}" --host-bucket "${url#*//}" --no-ssl ${authority:+--ssl --ca-certs "$authority" --no-check-hostname})

# Each reads what another has written.
"${aws[@]}" s3 mb s3://clients
"${aws[@]}" s3 sync --only-show-errors up s3://clients/1
"${rclone[@]}" sync m:clients/1 1
"${rclone[@]}" sync 1 m:clients/moved
"${rclone[@]}" move m:clients/moved m:clients/2
mkdir 2; "${s3cmd[@]}" sync s3://clients/2/ 2/
"${s3cmd[@]}" sync 2/ s3://clients/3/
"${aws[@]}" s3 sync --only-show-errors s3://clients/3 3
diff -r up 3

/usr/bin/python3 - "$url" "$authority" <<'EOF'
import boto3, botocore.config, subprocess, sys
url, authority = sys.argv[1:]
s3 = boto3.client("s3", endpoint_url=url, verify=authority or None, config=botocore.config.Config(signature_version="s3v4"))
def curl(*words):
    return subprocess.check_output(["curl", "-sS", "-m", "60", *(["--cacert", authority] if authority else []), *words])
data = open("up/large", "rb").read()
s3.put_object(Bucket="clients", Key="boto", Body=data, ChecksumAlgorithm="SHA256")
assert s3.get_object(Bucket="clients", Key="boto", ChecksumMode="ENABLED")["Body"].read() == data
form = s3.generate_presigned_post("clients", "form/${filename}", Conditions=[["content-length-range", 1, 100000]])
def post(file, **changed):
    fields = [word for name, value in {**form["fields"], **changed}.items() for word in ("--form-string", f"{name}={value}")]
    return curl(*fields, "-F", f"file=@{file};filename=f", form["url"])
for size in 100000, 100001:
    open(str(size), "wb").write(data[:size])
assert post("100000") == b""
assert b"EntityTooLarge" in post("100001") and b"EntityTooSmall" in post("up/empty")
assert b"AccessDenied" in post("100000", key="other") and b"AccessDenied" in post("100000", acl="private")
assert b"SignatureDoesNotMatch" in post("100000", policy="e30=")
assert curl(s3.generate_presigned_url("get_object", {"Bucket": "clients", "Key": "form/f"})) == data[:100000]

# With its defaults boto3 signs links and forms with Signature Version 2.
s3 = boto3.client("s3", endpoint_url=url, verify=authority or None)
link = s3.generate_presigned_url("get_object", {"Bucket": "clients", "Key": "1/a b/ü+&.bin", "ResponseContentType": "a/b"})
assert "AWSAccessKeyId" in link and curl(link) == open("up/a b/ü+&.bin", "rb").read()
assert b"SignatureDoesNotMatch" in curl(link + "&acl") and b"SignatureDoesNotMatch" in curl(link.replace("Expires=", "Expires=1"))
assert b"expired" in curl(s3.generate_presigned_url("get_object", {"Bucket": "clients", "Key": "boto"}, ExpiresIn=-10))
form = s3.generate_presigned_post("clients", "form/v2")
assert post("100000") == b"" and b"SignatureDoesNotMatch" in post("100000", policy="e30=")
try:
    s3.get_object(Bucket="clients", Key="boto", ChecksumMode="ENABLED", IfNoneMatch=s3.head_object(Bucket="clients", Key="boto")["ETag"])
    sys.exit("expected 304")
except s3.exceptions.ClientError as error:
    assert error.response["Error"]["Code"] == "304"
assert curl("-f", url + "/minio/health/live") == b""
EOF
mkdir v2; "${s3cmd[@]}" --signature-v2 sync 2/ s3://clients/v2/
"${s3cmd[@]}" --signature-v2 sync s3://clients/v2/ v2/
diff -r up v2
"${s3cmd[@]}" setacl --acl-public s3://clients/v2/large
curl -sSf -m 60 ${authority:+--cacert "$authority"} "$url/clients/v2/large" | cmp - up/large
"${s3cmd[@]}" rb --recursive --force s3://clients
echo "aws, rclone, s3cmd and boto3 work with $url"
