package services;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;

/** An instance of the service "hello", or with the profile "caller" a program that calls it. */
@SpringBootApplication
public class ServicesApplication {

  public static void main(String[] args) {
    SpringApplication.run(ServicesApplication.class, args);
  }

  @Bean
  @LoadBalanced
  RestClient.Builder loadBalancedClients() {
    return RestClient.builder();
  }
}
