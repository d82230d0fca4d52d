// Package config manages the settings. Each setting is a field of [Config]. Its struct tags define how it appears in
// the properties file, environment variables, flags, UPDATE_NAMESRV_CONFIG and GET_NAMESRV_CONFIG, the REST API and the
// manual. To add a setting, add a field.
//
// The sources of a value are, from highest to lowest precedence: a runtime change, a flag, an environment variable, the
// file, the default. A runtime change is saved in the file before it takes effect.
//
// The file is a Java properties file with the keys of the Java NameServer, so either program can
// use it. Changes edit its lines in place and keep comments and order.
package config
