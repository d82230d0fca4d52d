// Package static embeds the dashboard's files. They are served as written, without a build step.
package static

import "embed"

// FS contains index.html and everything it loads. Package web serves it.
//
//go:embed index.html *.css *.js app lib ui views vendor/*.js vendor/LICENSE-*.txt
var FS embed.FS
