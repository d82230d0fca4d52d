package handlers

import (
	"net/http"

	"fingerpost/api"
	"fingerpost/internal/auth"
	"fingerpost/internal/httpapi"
)

// maxLoginBytes limits the body of a login request. It is small, because the caller is not authenticated yet.
const maxLoginBytes = 4 << 10

// login starts a session.
//
//	@ID	login
//	@Summary	Start a session
//	@Description	Send one of these: a token; a name and a password; the secret from a sign-in link. The response sets a cookie.
//	@Tags	server
//	@Param	body	body	api.Login	true	"the credential"
//	@Success	200	{object}	api.WhoAmI	"the authenticated caller"
//	@Failure	429	{object}	api.Problem	"rate-limited"
//	@Router	/api/v1/session [post]
func (h *Handler) login(c *httpapi.Call) (httpapi.Reply, error) {
	body, err := httpapi.Decode[api.Login](c, maxLoginBytes)
	if err != nil {
		return httpapi.Reply{}, err
	}
	if err := c.SignIn(body); err != nil {
		return httpapi.Reply{}, err
	}
	return h.whoAmI(c)
}

// createSignInLink returns a link that signs a browser in to the dashboard as the caller.
//
//	@ID	linkSession
//	@Summary	Create a sign-in link
//	@Description	The link signs in as the caller, once, within five minutes.
//	@Tags	server
//	@Success	200	{object}	api.SignInLink	"the link"
//	@Router	/api/v1/session/link [post]
func (h *Handler) createSignInLink(c *httpapi.Call) (httpapi.Reply, error) {
	if c.Caller.Role == auth.Viewer && c.Caller.Name == auth.AnonymousName {
		return httpapi.Reply{}, httpapi.NewProblem("unauthenticated", "A sign-in link requires a token.")
	}
	out := h.server.SignInLink(c.Caller, c.BaseURL())
	return httpapi.Reply{Body: out, PlainText: func() []byte { return []byte(out.URL + "\n") }}, nil
}

// AdminLink returns a link that signs a browser in to the dashboard as the administrator. base is the server's URL. The
// result is "" if there is no administrator token.
func (h *Handler) AdminLink(base string) string {
	if who, ok := h.deps.Auth.Admin(); ok {
		return h.server.SignInLink(who, base).URL
	}
	return ""
}

// logout ends the session.
//
//	@ID	logout
//	@Summary	End the session
//	@Tags	server
//	@Success	204	"the session has ended"
//	@Failure	503	{object}	api.Problem	"not-saved"
//	@Router	/api/v1/session [delete]
func (h *Handler) logout(c *httpapi.Call) (httpapi.Reply, error) {
	if err := c.SignOut(); err != nil {
		return httpapi.Reply{}, err
	}
	return httpapi.Reply{Status: http.StatusNoContent}, nil
}
