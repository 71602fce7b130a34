"""The two parts of a cloud that give Pods an identity: a webhook and a token service."""

import base64
import http.server
import json
import ssl
import sys

address, certificates, key, secret = sys.argv[1:]
VARIABLES = {
    "AWS_EC2_METADATA_DISABLED": "true",
    "AWS_ENDPOINT_URL_STS": f"https://{address}",
    "AWS_ROLE_ARN": "arn:aws:iam::000000000000:role/chroma",
    "AWS_WEB_IDENTITY_TOKEN_FILE": "/var/run/secrets/kubernetes.io/serviceaccount/token",
}
CREDENTIALS = f"""<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
<AccessKeyId>{key}</AccessKeyId><SecretAccessKey>{secret}</SecretAccessKey>
<SessionToken></SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration>
</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>"""


def admit(review):
    request = review.pop("request")
    has_identity = request["object"]["spec"]["serviceAccountName"] == "cloud"
    patch = [
        {"op": "add", "path": "/spec/containers/0/env/-", "value": {"name": name, "value": value}}
        for name, value in VARIABLES.items()
        if has_identity or name == "AWS_EC2_METADATA_DISABLED"
    ]
    encoded = base64.b64encode(json.dumps(patch).encode()).decode()
    review["response"] = {"uid": request["uid"], "allowed": True, "patchType": "JSONPatch", "patch": encoded}
    return json.dumps(review)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.path.startswith("/admit"):
            self.answer("application/json", admit(json.loads(body)))
        elif b"WebIdentityToken=ey" in body:
            self.answer("text/xml", CREDENTIALS)
        else:
            self.send_error(403)

    def answer(self, kind, text):
        self.send_response(200)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())


host, port = address.split(":")
server = http.server.ThreadingHTTPServer((host, int(port)), Handler)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(f"{certificates}/server.crt", f"{certificates}/server.key")
server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()
