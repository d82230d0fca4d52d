package handlers

import (
	"net/http"

	"fingerpost/api"
	"fingerpost/internal/auth"
	"fingerpost/internal/httpapi"
)

// maxLogin is the maximum size in bytes of a login, which anybody can send.
const maxLogin = 4 << 10

// login starts a session.
//
//	@ID	login
//	@Summary	Start a session
//	@Description	Send a token, a name and a password, or the secret of a link. The response sets a cookie.
//	@Tags	server
//	@Param	body	body	api.Login	true	"the credential"
//	@Success	200	{object}	api.WhoAmI	"the authenticated caller"
//	@Failure	429	{object}	api.Problem	"rate-limited"
//	@Router	/api/v1/session [post]
func (h *Handler) login(c *httpapi.Call) (httpapi.Reply, error) {
	body, err := httpapi.Decode[api.Login](c, maxLogin)
	if err != nil {
		return httpapi.Reply{}, err
	}
	if err := c.SignIn(body); err != nil {
		return httpapi.Reply{}, err
	}
	return h.whoAmI(c)
}

// linkSession returns a link that signs in.
//
//	@ID	linkSession
//	@Summary	Create a sign-in link
//	@Description	The link signs in as the caller, once, within five minutes.
//	@Tags	server
//	@Success	200	{object}	api.SignInLink	"the link"
//	@Router	/api/v1/session/link [post]
func (h *Handler) linkSession(c *httpapi.Call) (httpapi.Reply, error) {
	if c.Who.Role == auth.Viewer && c.Who.Name == auth.AnonymousName {
		return httpapi.Reply{}, httpapi.NewProblem("unauthenticated", "A sign-in link requires a token.")
	}
	out := h.server.SignInLink(c.Who, c.BaseURL())
	return httpapi.Reply{Body: out, Plain: func() []byte { return []byte(out.URL + "\n") }}, nil
}

// AdminLink returns a link to the dashboard at a base URL that signs in as the owner of the
// administrator token, or "" if there is none.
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
//	@Router	/api/v1/session [delete]
func (h *Handler) logout(c *httpapi.Call) (httpapi.Reply, error) {
	c.SignOut()
	return httpapi.Reply{Status: http.StatusNoContent}, nil
}
