// Package javaopt finds the system properties that the environment would give a Java NameServer.
package javaopt
