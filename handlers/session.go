package handlers

import (
	"cmp"
	"net/http"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/auth"
)

// fromPage reports whether the caller is the dashboard.
func (c *call) fromPage() bool { return c.who.Method == auth.Session }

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
func (h *Handler) login(c *call) (reply, error) {
	body, err := decode[api.Login](c, maxLogin)
	if err != nil {
		return reply{}, err
	}
	var who auth.Principal
	switch {
	case body.Link != "" && body.Token+body.Name+body.Password == "":
		who, err = h.sessions.Follow(body.Link)
	case body.Token != "" && body.Name+body.Password == "":
		who, err = h.deps.Auth.Bearer(body.Token)
	case body.Token == "" && body.Name != "":
		if err := c.checkFailedLogins(); err != nil {
			return reply{}, err
		}
		who, err = h.deps.Auth.Password(c.r.Context(), c.address(), body.Name, body.Password)
	default:
		return reply{}, newProblem("validation-failed", "Send a token, or a name and a password.")
	}
	if err = h.credentialProblem(c, "session", err); err != nil {
		return reply{}, err
	}
	secret, ends := h.sessions.Start(who)
	c.who, c.ends = who, ends
	c.who.Method = auth.Session
	h.log.Info("a session was started", "principal", who.Name, "role", who.Role.String(), "addr", c.address().String(), "req_id", c.id)
	http.SetCookie(c, h.cookie(c.r, secret, 0))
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
func (h *Handler) linkSession(c *call) (reply, error) {
	if c.who.Role == auth.Viewer && c.who.Name == auth.AnonymousName {
		return reply{}, newProblem("unauthenticated", "A sign-in link requires a token.")
	}
	base := h.deps.Site.ExternalURL
	if base == "" {
		base = "http://" + c.r.Host + h.deps.Site.BasePath
		if c.r.TLS != nil {
			base = "https" + strings.TrimPrefix(base, "http")
		}
	}
	out := h.signInLink(c.who, base)
	return reply{body: out, plain: func() []byte { return []byte(out.URL + "\n") }}, nil
}

// AdminLink returns a link to the dashboard at a base URL that signs in as the owner of the
// administrator token, or "" if there is none.
func (h *Handler) AdminLink(base string) string {
	if who, ok := h.deps.Auth.Admin(); ok {
		return h.signInLink(who, base).URL
	}
	return ""
}

// signInLink puts the secret into the fragment, which browsers send to nobody.
func (h *Handler) signInLink(who auth.Principal, base string) api.SignInLink {
	secret, ends := h.sessions.Link(who)
	return api.SignInLink{URL: strings.TrimSuffix(base, "/") + "/ui/#/?signin=" + secret, ExpiresAt: api.TimeOf(ends)}
}

// cookie returns the session cookie. It is not sent to other sites or readable by scripts.
func (h *Handler) cookie(r *http.Request, secret string, maxAge int) *http.Cookie {
	return &http.Cookie{
		Name: cookieName(r), Value: secret, Path: cmp.Or(h.deps.Site.BasePath, "/"), MaxAge: maxAge,
		HttpOnly: true, Secure: h.deps.Site.TLS || strings.HasPrefix(h.deps.Site.ExternalURL, "https:"), SameSite: http.SameSiteStrictMode,
	}
}

// logout ends the session.
//
//	@ID	logout
//	@Summary	End the session
//	@Tags	server
//	@Success	204	"the session has ended"
//	@Router	/api/v1/session [delete]
func (h *Handler) logout(c *call) (reply, error) {
	if cookie, err := c.r.Cookie(cookieName(c.r)); err == nil {
		h.sessions.End(cookie.Value)
	}
	http.SetCookie(c, h.cookie(c.r, "", -1))
	return reply{status: http.StatusNoContent}, nil
}
